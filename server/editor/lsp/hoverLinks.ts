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
import { compareFieldCommand } from "../../../shared/protocol/review.ts";
import type { HoverAction } from "../../checks/hovers/public.ts";
import { escapeMarkdown } from "../../checks/printers/public.ts";
import type { LocatedHover } from "../../unit/types/public.ts";

/** The maximum number of fixes linked in a hover. The others remain available in the editor's quick fix menu. */
const maxLinkedFixes = 3;

/**
 * Formats a hover's line of links; undefined if there are no fixes or actions. `supportsCommands`: the editor
 * implements the extension's commands. `offers` are the commands of a contested field, which come first. With
 * `explainsOffers`, each resolution has a line of its own that says what it does.
 */
export function formatHoverLinks(
  { actions, fixes }: Pick<LocatedHover, "actions" | "fixes">,
  { uri, position }: DocumentPositionParams,
  supportsCommands: boolean,
  offers: readonly Command[] = [],
  explainsOffers = false,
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
    supportsCommands ? formatCommandLink(title, command, tooltip, argument) : escapeMarkdown(title);
  const actionLinks = actions
    .flatMap((action) => (supportsCommands && action !== "resolve" ? linksByAction[action] : []))
    .map(({ label, command }) => formatCommandLink(label, command, undefined, positionParams));
  const explained = explainsOffers ? offers.filter(({ command }) => command !== compareFieldCommand) : [];
  const offerLinks = offers.filter((offer) => !explained.includes(offer)).map(formatOffer);
  const lines = [
    ...explained.map((offer) => `${formatOffer(offer)} — ${escapeMarkdown(offer.tooltip ?? "")}`),
    [...offerLinks, ...fixLinks, ...actionLinks].join(" · "),
  ];
  return lines.filter((line) => line !== "").join("  \n") || undefined;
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
  Record<Exclude<HoverAction, "resolve">, { readonly label: string; readonly command: string }>
> = {
  allFields: { label: "All fields and who sets them", command: openLiveObjectCommand },
  verify: { label: "Try a dry run", command: dryRunCommand },
  refresh: { label: "Refresh", command: refreshCommand },
  connect: { label: "Connect to cluster", command: connectCommand },
};

function formatCommandLink(label: string, command: string, title: string | undefined, argument: object): string {
  // encodeURIComponent leaves parentheses, which would end the Markdown link.
  const encodedArguments = encodeURIComponent(JSON.stringify([argument])).replace(/[()]/g, (bracket) =>
    bracket === "(" ? "%28" : "%29",
  );
  const tooltipSuffix = title === undefined ? "" : ` "${escapeMarkdown(title).replaceAll('"', "&quot;")}"`;
  return `[${escapeMarkdown(label)}](command:${command}?${encodedArguments}${tooltipSuffix})`;
}
