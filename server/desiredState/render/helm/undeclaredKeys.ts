/** Finds the keys that a chart accepts although its values.yaml sets no default for them. */
import { findChartScopesOfFile } from "./chart.ts";
import type { HelmInputs } from "./model.ts";
import { findValueReferences, listTemplateActions } from "./templateSyntax.ts";
import { toReleaseKeyPath } from "./values.ts";

type Keys = readonly string[];

const maxKeys = 20_000;
const maxDepth = 10;
const keyLinePattern = /^( {0,80})(?:(#) ?( {0,80}))?([a-z][\w-]{0,99}):(?: |\r?$)/;

/** Lists the keys that the values.yaml of the chart or of a subchart has in a comment, such as `# tag: v1.2.3`. */
export function listCommentedKeys({ layers }: Pick<HelmInputs, "layers">): readonly Keys[] {
  return layers
    .flatMap(({ scope, content }) =>
      scope === undefined ? [] : readCommentedKeys(content).map((keys) => toReleaseKeyPath(scope, keys)),
    )
    .slice(0, maxKeys);
}

/** Nests the keys by their indentation, as if the comment signs were removed. */
function readCommentedKeys(text: string): readonly Keys[] {
  const commentedKeys: Keys[] = [];
  let ancestors: readonly { readonly key: string; readonly indent: number; readonly isComment: boolean }[] = [];
  for (const line of text.split("\n")) {
    const [, outerIndent = "", commentSign, innerIndent = "", key] = keyLinePattern.exec(line) ?? [];
    if (key === undefined) continue;
    const indent = outerIndent.length + innerIndent.length;
    const isComment = commentSign !== undefined;
    const parents = ancestors.filter((ancestor) => ancestor.indent < indent && (isComment || !ancestor.isComment));
    if (parents.length >= maxDepth) continue;
    ancestors = [...parents, { key, indent, isComment }];
    if (isComment) commentedKeys.push(ancestors.map((ancestor) => ancestor.key));
  }
  return commentedKeys;
}

/** Lists the keys that a template reads by their whole path, such as `.Values.image.tag`. */
export function listReferencedKeys({ chart, templates }: Pick<HelmInputs, "chart" | "templates">): readonly Keys[] {
  return [...templates]
    .flatMap(([name, file]) => {
      const references = listTemplateActions(file).flatMap(({ code }) => findValueReferences(code));
      return findChartScopesOfFile(chart, name).flatMap((scope) =>
        references.filter(({ length }) => length > 0).map((keys) => toReleaseKeyPath(scope, keys)),
      );
    })
    .slice(0, maxKeys);
}
