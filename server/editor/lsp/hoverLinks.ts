/**
 * Builds a hover's last line: command links for our extension, or plain fix names for other editors.
 * Invariant: untrusted text appears in a link only in encoded form.
 */
import type { Command } from "vscode-languageserver";
import {
  type ApplyFixParams,
  applyFixCommand,
  connectCommand,
  type DocumentPositionParams,
  dryRunCommand,
  openLiveObjectCommand,
  refreshCommand,
  type UseProposalParams,
  useProposalCommand,
} from "../../../shared/messages.ts";
import type { LocatedHover } from "../../applyPlan/types/public.ts";
import type { HoverAction } from "../../checks/hovers/public.ts";
import { escapeMarkdown, formatLink } from "../../checks/printers/public.ts";

/** The maximum number of fixes linked in a hover. The others remain available in the editor's quick fix menu. */
const maxLinkedFixes = 3;

/**
 * Formats a hover's line of links; undefined if there are no fixes or actions. `supportsCommands`: the editor
 * implements the extension's commands. `offers` are the commands of a contested field, which come first. `guideUrl`
 * is the page on changing an add-on, if the editor can show it.
 */
export function formatHoverLinks(
  { actions, fixes }: Pick<LocatedHover, "actions" | "fixes">,
  { uri, position }: DocumentPositionParams,
  supportsCommands: boolean,
  offers: readonly Command[] = [],
  guideUrl?: string,
): string | undefined {
  const shownFixes = fixes
    .filter(({ link: label }, i) => fixes.findIndex((otherFix) => otherFix.link === label) === i)
    .slice(0, maxLinkedFixes);
  const fixLinks = shownFixes.map(({ link: label, title }) => {
    const params: ApplyFixParams = { uri, position, title };
    return supportsCommands ? formatCommandLink(label, applyFixCommand, title, params) : escapeMarkdown(label);
  });
  const positionParams = { uri, position };
  const formatOffer = ({ title, tooltip, command, arguments: [argument] = [] }: Command): string =>
    formatCommandLink(title, command, tooltip, argument);
  const actionLinks = actions.flatMap((action) => {
    if (action === "howToChange") return guideUrl === undefined ? [] : formatLink("How to change it", guideUrl);
    if (action === "resolve" || !supportsCommands) return [];
    const { label, tooltip, command } = linksByAction[action];
    return formatCommandLink(label, command, tooltip, positionParams);
  });
  return [...offers.map(formatOffer), ...fixLinks, ...actionLinks].join(" · ") || undefined;
}

/** Formats the open question about how the file is deployed, with the link that answers it. */
export function formatQuestion({ question }: LocatedHover, uri: string, supportsCommands: boolean): string {
  if (question === undefined) return "";
  const { title, link } = question;
  if (link === undefined || !supportsCommands) return escapeMarkdown(title);
  const params: UseProposalParams = { uri, entry: link.entry };
  return `${escapeMarkdown(title)} · ${formatCommandLink(link.title, useProposalCommand, undefined, params)}`;
}

const linksByAction: Readonly<
  Record<
    Exclude<HoverAction, "resolve" | "howToChange">,
    { readonly label: string; readonly tooltip?: string; readonly command: string }
  >
> = {
  allFields: {
    label: "All fields",
    tooltip: "Show the live object, and who sets each field",
    command: openLiveObjectCommand,
  },
  verify: { label: "Try a dry run", command: dryRunCommand },
  refresh: { label: "Refresh", command: refreshCommand },
  connect: { label: "Connect to cluster", command: connectCommand },
};

function formatCommandLink(label: string, command: string, title: string | undefined, argument: object): string {
  return formatLink(label, `command:${command}?${encodeURIComponent(JSON.stringify([argument]))}`, title);
}
