/**
 * Makes docs/settings.md and the settings in package.json from the table in shared/settings.ts:
 * `contributes.configuration`, and the list of those that an untrusted workspace can't set.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { commonSettingNames, type SettingDefinition, settings } from "../shared/settings.ts";

const root = path.resolve(import.meta.dirname, "..");
const manifestPath = path.join(root, "package.json");

/** The files that describe the settings, and their texts. */
export const settingsFiles: readonly { readonly path: string; readonly text: () => string }[] = [
  { path: manifestPath, text: manifestWithSettings },
  { path: path.join(root, "docs/settings.md"), text: page },
];

type NamedSetting = readonly [name: string, setting: SettingDefinition<unknown>];

const named: readonly NamedSetting[] = Object.entries(settings).map(([name, setting]) => [
  `fieldOwnership.${name}`,
  setting,
]);
const common = commonSettingNames.flatMap((commonName) =>
  named.filter(([name]) => name === `fieldOwnership.${commonName}`),
);
const advanced = named.filter((setting) => !common.includes(setting));

function manifestWithSettings(): string {
  const manifest = JSON.parse(readFileSync(manifestPath, "utf8"));
  manifest.capabilities.untrustedWorkspaces.restrictedConfigurations = named.flatMap(([name, setting]) =>
    setting.restricted ? [name] : [],
  );
  // VS Code shows a category that has the extension's name directly under the extension.
  manifest.contributes.configuration = [
    toCategory(manifest.displayName, common, 0),
    toCategory("Advanced", advanced, 1),
  ];
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

function toCategory(title: string, group: readonly NamedSetting[], order: number): object {
  const properties = Object.fromEntries(
    group.map(([name, setting], index) => [name, { ...schemaOf(setting), order: index }]),
  );
  return { title, order, properties };
}

function schemaOf(setting: SettingDefinition<unknown>): object {
  return {
    ...(Array.isArray(setting.default)
      ? { type: "array", items: { type: "string" } }
      : { type: typeof setting.default }),
    ...(setting.values && { enum: setting.values }),
    default: setting.default,
    ...(setting.scope && { scope: setting.scope }),
    markdownDescription: setting.description,
  };
}

function page(): string {
  const intro = 'To change a setting, add it to `settings.json`, as in `"fieldOwnership.apply.manager": "team-cd"`.';
  const sections = [common, advanced].map((group) => group.map(formatItem).join("\n"));
  return `# Settings\n\n${intro} Defaults are in bold. \`npm run generate\` writes this page.\n\n${sections.join("\n\n## Advanced\n\n")}\n`;
}

function formatItem([name, setting]: NamedSetting): string {
  const values = (setting.values ?? [setting.default]).map((value) =>
    value === setting.default ? `**${code(value)}**` : code(value),
  );
  return `- \`${name}\` (${values.join(", ")}): ${setting.description}${describeRestriction(setting)}`;
}

function describeRestriction({ restricted, scope }: SettingDefinition<unknown>): string {
  if (scope === "application" || scope === "machine") return " Only user settings can set it.";
  return restricted ? " A workspace can set it only once it is trusted." : "";
}

function code(value: unknown): string {
  return `\`${JSON.stringify(value)}\``;
}
