/** The name of a custom request, typed so that client and server agree on its parameters and result. */
export interface RequestType<Params, Result> {
  readonly method: string;
  /** A phantom property that only carries the type parameters. It is never set at run time. */
  readonly types?: readonly [Params, Result];
}
