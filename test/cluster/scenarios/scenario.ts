/**
 * A scenario is data: earlier writes to one object, and a manifest that somebody applies now. Each scenario has its own
 * object name, in the namespace of the context, so that all can share one server.
 */

/** One earlier write to the object of the manifest. `by` is the field manager. */
export type Write =
  | { readonly by: string; readonly apply: string; readonly force?: true }
  /** POST of a whole object. */
  | { readonly by: string; readonly create: string }
  /** `kubectl apply` without `--server-side`. */
  | { readonly by: string; readonly applyClientSide: string }
  /** A merge patch, as `kubectl patch --type=merge` sends it. */
  | { readonly by: string; readonly merge: string; readonly subresource?: "status" | "scale" }
  /** As `kubectl set image` sends it. */
  | { readonly by: string; readonly strategic: string }
  /**
   * A new CustomResourceDefinition of the object's kind. `served`: a text that its OpenAPI document contains from then
   * on.
   */
  | { readonly by: string; readonly define: string; readonly served: string }
  /** Deletes the object. With a finalizer it stays, marked as being deleted. */
  | { readonly by: string; readonly delete: true }
  /** Clears managedFields, as a restore from a backup does. */
  | { readonly by: string; readonly forgetOwners: true };

export interface Scenario {
  readonly title: string;
  /** Custom resource definitions that must be served first. */
  readonly definitions?: readonly string[];
  readonly history: readonly Write[];
  readonly manifest: string;
  /** The field manager that applies the manifest. */
  readonly manager: string;
  /** What kubectl's migration at the first server-side apply removes, and `kubectl diff` does not show. */
  readonly linesRemovedByMigration?: readonly string[];
  /**
   * The real server's response, so that a reader need not run it. `paths` are in the order of the message. `undecided`:
   * the result depends on what only the server knows, so we must not predict one.
   */
  readonly expected:
    | { readonly answer: "accepted" | "undecided" }
    | { readonly answer: "refused"; readonly because: string }
    | {
        readonly answer: "conflict";
        readonly paths: readonly string[];
        /** kubectl converts the client-side apply's entry into one of our manager, so an omitted field is deleted. */
        readonly migrates?: true;
        /** A finding must say which value stays if its line is removed. */
        readonly promisesValue?: true;
      };
}
