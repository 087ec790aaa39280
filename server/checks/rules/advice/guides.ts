/** Points to the manual, which has the steps that cannot be simulated. */

import type { AdviceText, GuidePage } from "../../../../shared/ownership/model/finding.ts";

export function pointToGuide(page: GuidePage): AdviceText {
  return { advice: nameGuide(page), guide: page, adviceWithoutGuide: [] };
}

/** The sentence alone, for a text that is no finding's advice. */
export function nameGuide(page: GuidePage): string {
  return `See the guide docs/${page}.md`;
}
