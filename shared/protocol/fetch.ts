/** The server tells the client that an uncached chart or base is on a host that the user has not allowed. */
export const fetchHostNotAllowedNotification = "fieldOwnership/hostNeeded";

export interface FetchHostNotAllowedParams {
  readonly host: string;
}
