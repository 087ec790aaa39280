/**
 * The review's style sheet. Its colours are those of the user's theme, and theirs and mine have those of Git's
 * conflicts. No state is shown by colour alone.
 */
export const reviewStyle = `
html, body, main { height: 100%; margin: 0; padding: 0; }
body { --muted: color-mix(in srgb, var(--vscode-foreground) 78%, transparent); --rule: var(--vscode-panel-border);
  --error: var(--vscode-editorError-foreground); --caution: var(--vscode-editorWarning-foreground);
  --theirs: var(--vscode-merge-incomingHeaderBackground, #40a6ff80); --mine: var(--vscode-merge-currentHeaderBackground, #40c8ae80); }
main { display: flex; flex-direction: column; line-height: 1.35; overflow-wrap: anywhere; }
h1, h2, h3, p, ul, ol, pre { margin: 0; }
ul, ol { padding-left: 18px; }
summary { cursor: pointer; }
pre, .lines code { font: 0.92em/1.4 var(--vscode-editor-font-family); white-space: pre-wrap; }
pre { margin: 3px 0; padding: 4px 8px; border-radius: 3px; background: var(--vscode-textCodeBlock-background); }
.flag { white-space: nowrap; }
.symbol { margin-right: 0.35em; }
.unseen { position: absolute; top: 0; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }

header { padding: 7px 14px; border-bottom: 1px solid var(--rule); }
h1 { display: inline; margin-right: 4px; font-size: 1.08em; font-weight: 600; }
header span, h2, .writer, .count, .side, .rest, .remark, .settled > summary, .obstacles, .consequences { color: var(--muted); }
.warning { padding: 6px 14px 6px 11px; border-left: 3px solid var(--caution);
  background: color-mix(in srgb, var(--caution) 14%, transparent); }

.content { position: relative; flex: 1 1 auto; min-height: 4em; padding: 0 14px 6px; overflow-y: auto; }
.content:focus, .row:focus { outline: none; }
h2 { margin-top: 7px; font-size: 0.85em; font-weight: normal; }
.group, .content > .steps > li { margin-top: 8px; }
.row { margin: 2px 0 7px; padding-left: 8px; border-left: 3px solid var(--rule); }
.row.open { --accent: var(--error); }
.row.undecided { --accent: var(--caution); }
.row.open, .row.undecided { border-left-color: var(--accent); }
.row.open { margin-right: -6px; padding: 2px 6px 4px 8px; background: color-mix(in srgb, var(--accent) 7%, transparent); }
.title { display: flex; flex-wrap: wrap; align-items: baseline; column-gap: 10px; }
h3 { font-size: 1em; font-weight: 600; }
.writer { margin-left: auto; }
.writer, .count, .title .link, .answer, .settled > summary, .consequences { font-size: 0.92em; }
.lines { margin-top: 2px; }
.line { display: flex; align-items: baseline; background: color-mix(in srgb, var(--tint) 26%, var(--vscode-editor-background)); }
.line.theirs { --tint: var(--theirs); }
.line.mine { --tint: var(--mine); }
.side { flex: 0 0 3.7em; padding-left: 4px; font-size: 0.85em; }
.lines code { min-width: 0; padding: 0; color: inherit; background: none; }
mark { border-radius: 2px; color: inherit; background: color-mix(in srgb, var(--tint) 70%, transparent); }
del { color: var(--muted); }
del mark { background: none; }
.rest { padding-left: calc(3.7em + 4px); font-size: 0.85em; }
.answer { display: flex; flex-wrap: wrap; align-items: baseline; gap: 1px 8px; margin-top: 3px; }
.choices { display: flex; flex-wrap: wrap; padding-left: 1px; }
.badge { font-weight: 600; color: color-mix(in srgb, var(--accent) 75%, var(--vscode-foreground)); }
.harm { color: color-mix(in srgb, var(--caution) 55%, var(--vscode-foreground)); }
.removal-links { display: flex; flex-wrap: wrap; justify-content: space-between; column-gap: 16px; }
.obstacles { flex-basis: 100%; }

footer { display: flex; flex: none; flex-direction: column; box-sizing: border-box; max-height: 55%; padding: 8px 14px;
  border-top: 1px solid var(--rule); background: var(--vscode-sideBar-background); }
.verdict { display: flex; font-weight: 600; }
.verdict.succeeds .symbol { color: var(--vscode-testing-iconPassed); }
.verdict.losesData .symbol, .verdict.caution .symbol { color: var(--caution); }
.verdict.fails .symbol { color: var(--error); }
footer.losses { max-height: 85%; }
.remedy { display: flex; align-items: baseline; gap: 8px; margin: 0 0 6px 1.2em; }
.remedy pre { flex: 1; max-height: 9em; overflow-y: auto; }
.notice { display: block; font-weight: normal; }
.outlook { overflow-y: auto; }
.consequences, footer .steps { margin-top: 3px; }
.consequences ul { color: var(--vscode-foreground); list-style: none; white-space: pre-wrap; }
footer .steps { font-size: 0.92em; }
footer pre { border: 1px solid var(--rule); font-size: 0.95em; background: var(--vscode-editor-background); }
.steps:has(> :only-child) { padding-left: 0; list-style: none; }
.actions { display: flex; flex-wrap: wrap; align-items: baseline; gap: 4px 12px; margin-top: 6px; }

button { padding: 1px 8px; border: 1px solid var(--vscode-checkbox-border); font: inherit; color: var(--vscode-foreground);
  background: var(--vscode-editor-background); cursor: pointer; }
button:hover { background: var(--vscode-toolbar-hoverBackground); }
:is(button, summary):focus-visible { position: relative; outline: 2px solid var(--vscode-focusBorder); outline-offset: 1px; }
button.choice:focus-visible { outline-style: dashed; }
footer summary:focus-visible { outline-offset: -2px; }
button.choice { margin-left: -1px; white-space: nowrap; }
button.choice:first-child { border-radius: 3px 0 0 3px; }
button.choice:last-child { border-start-end-radius: 3px; border-end-end-radius: 3px; }
button.choice.tick { padding: 0; border: none; text-align: left; white-space: normal; background: none; }
.box { display: inline-block; width: 1.1em; height: 1.1em; margin-right: 6px; border: 1px solid var(--muted); border-radius: 3px;
  line-height: 1.1; text-align: center; vertical-align: text-bottom; background: var(--vscode-checkbox-background); }
button.main { padding: 4px 10px; border-radius: 3px; }
button[aria-pressed="true"], button.primary { border-color: var(--vscode-button-border, transparent);
  color: var(--vscode-button-foreground); background: var(--vscode-button-background); }
button[aria-disabled="true"] { opacity: 0.6; cursor: default; }
button.link { padding: 0; border: none; white-space: nowrap; color: var(--vscode-textLink-foreground); background: none; }

.vscode-high-contrast { --muted: var(--vscode-foreground); }
.vscode-high-contrast :is(.line, .row.open, mark) { background: none; }
.vscode-high-contrast mark { font-weight: bold; }
.vscode-high-contrast :is(.lines, pre) { border: 1px solid var(--vscode-contrastBorder); }
.vscode-high-contrast .row { border-left-style: dotted; }
.vscode-high-contrast .row.open { border-left-style: solid; }
.vscode-high-contrast button[aria-pressed="true"] { color: var(--vscode-editor-background); background: var(--vscode-foreground); }
@media (forced-colors: active) {
  button[aria-pressed="true"] { forced-color-adjust: none; color: HighlightText !important; background: Highlight !important; }
}
`;
