/** The review's style sheet. Its colours are those of the user's theme. */
export const reviewStyle = `
html, body, main { height: 100%; margin: 0; padding: 0; }
main { display: flex; flex-direction: column; line-height: 1.4; overflow-wrap: anywhere; }
header, footer, .content { padding: 10px 16px; }
.content { flex: 0 1 auto; overflow-y: auto; padding-top: 0; }
header { --accent: var(--vscode-descriptionForeground); border-left: 5px solid var(--accent); font-size: 1.15em; font-weight: 600;
  background: color-mix(in srgb, var(--accent) 14%, transparent); }
header.succeeds { --accent: var(--vscode-testing-iconPassed); }
header.losesData { --accent: var(--vscode-editorWarning-foreground); }
header.fails { --accent: var(--vscode-editorError-foreground); }
.symbol { color: var(--accent); }
.notice { font-size: 0.9em; font-weight: normal; }
.warning { margin: 4px 0 0; padding: 6px 16px; border-left: 5px solid var(--vscode-editorWarning-foreground);
  background: color-mix(in srgb, var(--vscode-editorWarning-foreground) 14%, transparent); }
footer { border-top: 1px solid var(--vscode-panel-border); }
footer .remark { margin-bottom: 6px; }
h2 { margin: 12px 0 4px; font-size: 1em; color: var(--vscode-descriptionForeground); }
h3 { margin: 0; font: 600 1em var(--vscode-editor-font-family); }
p { margin: 2px 0; }
ul, ol { margin: 0; padding-left: 20px; }
pre { margin: 4px 0 10px; padding: 6px 8px; white-space: pre-wrap; background: var(--vscode-textCodeBlock-background); }
details { margin-top: 8px; }
summary { cursor: pointer; }
.row { margin: 6px 0; padding: 2px 0 2px 10px; border-left: 3px solid var(--vscode-panel-border); }
.row.open { border-left-color: var(--vscode-editorError-foreground); }
.name { display: flex; justify-content: space-between; align-items: baseline; }
.flag, .badge, button.link { white-space: nowrap; }
.badge { font: normal 0.9em var(--vscode-font-family); color: var(--vscode-editorError-foreground); }
.remark { color: var(--vscode-descriptionForeground); }
.choices { display: flex; flex-wrap: wrap; gap: 4px; align-items: center; margin: 4px 0 2px; }
.option { display: flex; flex: 0 0 100%; flex-wrap: wrap; gap: 0 8px; align-items: baseline; }
.option span { flex: 1 1 14em; }
.option [aria-pressed="false"] + span { color: var(--vscode-descriptionForeground); }
button { padding: 2px 8px; border: 1px solid var(--vscode-checkbox-border); border-radius: 3px; font: inherit; color: inherit;
  background: none; cursor: pointer; }
button:focus-visible { outline: 1px solid var(--vscode-focusBorder); outline-offset: 1px; }
button:disabled { opacity: 0.6; cursor: default; }
button[aria-pressed="true"] { border-color: var(--vscode-focusBorder); font-weight: 600;
  background: color-mix(in srgb, var(--vscode-focusBorder) 20%, transparent); }
button.link { border: none; color: var(--vscode-textLink-foreground); }
button.main { padding: 5px 14px; }
button.primary { border-color: var(--vscode-button-border, transparent); color: var(--vscode-button-foreground);
  background: var(--vscode-button-background); }
`;
