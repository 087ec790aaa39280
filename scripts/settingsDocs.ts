/**
 * Makes docs/settings.md and the settings in package.json from the table in shared/settings.ts: `contributes.configuration`, and the list
 * of those that an untrusted workspace can't set.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { groupBy } from "../shared/fieldpath/collections.ts";
import { type SettingDefinition, settings } from "../shared/settings.ts";

const root = path.resolve(import.meta.dirname, "..");
const manifestPath = path.join(root, "package.json");

/** The files that describe the settings, and their texts. */
export const settingsFiles: readonly { readonly path: string; readonly text: () => string }[] = [
  { path: manifestPath, text: manifestWithSettings },
  { path: path.join(root, "docs/settings.md"), text: page },
];

const named: readonly [name: string, setting: SettingDefinition<unknown>][] = Object.entries(settings).map(([name, setting]) => [
  `fieldOwnership.${name}`,
  setting,
]);

function manifestWithSettings(): string {
  const manifest = JSON.parse(readFileSync(manifestPath, "utf8"));
  manifest.capabilities.untrustedWorkspaces.restrictedConfigurations = named.flatMap(([name, setting]) =>
    setting.restricted ? [name] : [],
  );
  manifest.contributes.configuration = {
    title: "Field Ownership",
    properties: Object.fromEntries(named.map(([name, setting], order) => [name, { ...schemaOf(setting), order }])),
  };
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

function schemaOf(setting: SettingDefinition<unknown>): object {
  return {
    ...(Array.isArray(setting.default) ? { type: "array", items: { type: "string" } } : { type: typeof setting.default }),
    ...(setting.values && { enum: setting.values }),
    default: setting.default,
    ...(setting.scope && { scope: setting.scope }),
    markdownDescription: setting.description,
  };
}

function page(): string {
  const intro = 'To change a setting, add it to `settings.json`, as in `"fieldOwnership.apply.manager": "team-cd"`.';
  const groups = groupBy(named, ([, setting]) => whoMaySet(setting));
  const sections = [...groups].map(([heading, group]) => `## ${heading}\n\n${group.map(formatItem).join("\n")}`);
  return `# Settings\n\n${intro} Defaults are in bold. \`npm run generate\` writes this page.\n\n${sections.join("\n\n")}\n`;
}

function formatItem([name, setting]: (typeof named)[number]): string {
  const values = (setting.values ?? [setting.default]).map((value) => (value === setting.default ? `**${code(value)}**` : code(value)));
  return `- \`${name}\` (${values.join(", ")}): ${setting.description}`;
}

function whoMaySet({ restricted, scope }: SettingDefinition<unknown>): string {
  if (scope === "application" || scope === "machine") return "User settings only";
  return restricted ? "User settings or a trusted workspace" : "User settings or any workspace";
}

function code(value: unknown): string {
  return `\`${JSON.stringify(value)}\``;
}
