/** A module `vscode` of which everything can be got, called and constructed, with one manifest open: what the client costs, not what VS Code does. */
const anything = new Proxy(class {}, {
  get: (target, name) => (name in target ? target[name] : anything),
  apply: () => anything,
  construct: () => anything,
});
const uri = { scheme: "file", path: "/web.yaml" };
const textDocuments = [{ uri, languageId: "yaml", getText: () => "apiVersion: v1\nkind: Service\n" }];
const workspace = new Proxy({ textDocuments, workspaceFolders: [{ uri }] }, { get: (known, name) => known[name] ?? anything });
// What the client uses before it returns from `activate`: a bundle copies the names that a module has.
const used = ["env", "window", "commands", "languages", "EventEmitter", "Disposable", "Uri", "ThemeColor", "OverviewRulerLane"].map((name) => [name, anything]);
module.exports = { workspace, ...Object.fromEntries(used) };
