/** The name of a custom request, typed so that client and server agree on its parameters and result. */
export interface RequestType<Params, Result> {
  readonly method: string;
  /** Never set: it only carries the types. */
  readonly types?: readonly [Params, Result];
}
