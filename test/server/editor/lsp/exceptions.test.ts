/** An exception is shown as a gap. An empty list, or the last status, would pass for an all-clear. */
import { expect, test, vi } from "vitest";
import type { Connection } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { createKustomizationUnit } from "../../../../server/desiredState/catalog/units.ts";
import type { ClientAbilities } from "../../../../server/editor/lsp/abilities.ts";
import { createContestedFields } from "../../../../server/editor/lsp/contestedFields.ts";
import { createEditorResultPublisher } from "../../../../server/editor/lsp/display.ts";
import type { Session } from "../../../../server/editor/session/model.ts";
import type { Planner } from "../../../../server/repositoryPlan/planner/planSelection.ts";
import { confirmInnerOverlays } from "../../../../server/repositoryPlan/selection/confirmInnerOverlays.ts";

const crash = (): Promise<never> => Promise.reject(new RangeError("planted-secret"));

test("the editor gets a diagnostic, a status and a lens that say so", async () => {
  const sendDiagnostics = vi.fn();
  const sendNotification = vi.fn();
  const error = vi.fn();
  const connection = { sendDiagnostics, sendNotification, console: { error } } as unknown as Connection;
  const documents = new Map([["a.yaml", TextDocument.create("a.yaml", "yaml", 1, "")]]);
  const session = { getDiagnostics: crash, getStatus: crash, getLenses: crash } as unknown as Session;
  const fields = createContestedFields({ enqueue: vi.fn(), getVersion: vi.fn(), onChange: vi.fn() });
  const publisher = createEditorResultPublisher(
    connection,
    { pullsDiagnostics: false } as ClientAbilities,
    documents,
    fields,
  );
  await publisher.show(session, "a.yaml");
  const message = expect.stringContaining("Not checked: an unexpected error occurred (RangeError)");
  expect(sendDiagnostics.mock.calls).toMatchObject([[{ diagnostics: [{ message }] }]]);
  expect(sendNotification.mock.calls[0]?.[1]).toMatchObject({
    status: { icon: "information", text: "not checked", tooltip: message },
  });
  expect((await publisher.getCodeLenses(session, "a.yaml"))?.[0]).toMatchObject({ command: { title: message } });
  expect(error).toHaveBeenCalled();
  expect(JSON.stringify([sendDiagnostics, sendNotification, error].map(({ mock }) => mock.calls))).not.toContain(
    "planted-secret",
  );
});

test("an included overlay whose check throws is a gap", async () => {
  const unit = createKustomizationUnit("/repo/prod", ["/repo"]);
  const includer = createKustomizationUnit("/repo/all", ["/repo"]);
  const overlay = {
    folder: "/repo/prod",
    isEnvironment: true,
    isPassedOn: false,
    isRenamed: true,
    choosesIdentity: true,
  };
  const crashingPlanner = { render: crash } as unknown as Planner;
  const selections = await confirmInnerOverlays(crashingPlanner, [
    { unit, inputs: [], isWhole: true, inner: { ...overlay, unit, includers: [includer] } },
  ]);
  expect(selections).toMatchObject([
    { unit: { name: "prod", source: { kind: "unavailable", cause: "internal-error" } } },
  ]);
});
