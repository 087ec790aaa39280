/** Points to the manual, which has the steps that cannot be simulated. */

/** `page` is a path below docs/, without its extension. */
export function pointToGuide(page: "field-keeps-changing" | "move-between-tools" | `rules/${string}`): string {
  return `See the guide docs/${page}.md`;
}
