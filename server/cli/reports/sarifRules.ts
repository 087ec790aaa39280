/**
 * Describes the rules of a SARIF report. `npm run generate` takes their texts from the rules' comments, as it does for
 * docs/rules.
 */
import ruleTexts from "./ruleTexts.json" with { type: "json" };

interface SarifRule {
  readonly id: string;
  readonly shortDescription: { readonly text: string };
  readonly fullDescription: { readonly text: string };
  readonly help: { readonly text: string; readonly markdown: string };
}

/** The Markdown description of each annotation code. This covers the rules, and the codes that belong to no rule. */
const textsByCode: Readonly<Record<string, string>> = {
  ...ruleTexts,
  "not-checked":
    "The result of the apply cannot be known here. The message says why, and what would let it be checked.",
  "out-of-scope": "Some results cannot be known, and `--out-of-scope` or `.field-ownership.yaml` accepts that.",
  "dry-run": "The API server refused a dry run of the apply, or the object was not verified. The message says why.",
  note: "The plan rests on an assumption, such as the version that a range resolved to.",
};

/** GitHub's limit for each description. */
const maxDescriptionLength = 1_024;

export function describeSarifRule(id: string): SarifRule {
  // Links between the pages of the manual would lead nowhere.
  const markdown = (textsByCode[id] ?? id).replace(/\[([^[\]]{1,200})\]\([^()]{1,200}\)/g, "$1");
  const text = markdown.replaceAll("`", "").replace(/[{}]/g, "$&$&");
  const [firstParagraph = ""] = text.split("\n");
  const [firstSentence = ""] = firstParagraph.split(/(?<=\.) (?=[A-Z])/);
  return {
    id,
    shortDescription: { text: firstSentence.slice(0, maxDescriptionLength) },
    fullDescription: { text: firstParagraph.slice(0, maxDescriptionLength) },
    help: { text, markdown },
  };
}
