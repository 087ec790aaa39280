/** Dry runs over LSP: the lens, the confirmation, what is sent after it, and editors without our commands. */

import { afterEach, expect, test } from "vitest";
import { type CodeLens, CodeLensRequest } from "vscode-languageserver";
import {
  type DocumentPositionParams,
  type DryRunPlanResponse,
  type DryRunResponse,
  dryRunPlanRequest,
  dryRunRequest,
} from "../../../../shared/messages.ts";
import { previewApplyCommand } from "../../../../shared/protocol/preview.ts";
import { type ApiServer, declareDryRuns, startApiServer } from "../../../support/apiServer.ts";
import { editRepository } from "../../../support/changes.ts";
import type { LspClient } from "../../../support/lspClient.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { liveObject, manifest, objectPath, uri } from "../../../support/shop.ts";
import { startWire, type WireOptions } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

const reviews = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
const dryRun = (name = "web"): string =>
  `${objectPath(name)}?dryRun=All&fieldManager=team-cd&force=false&fieldValidation=Strict`;
const isSent = (path: string): boolean => path === reviews || path.includes("dryRun");
const conflict = {
  kind: "Status",
  status: "Failure",
  code: 409,
  reason: "Conflict",
  message:
    'Apply failed with 1 conflict: conflict with "kube-controller-manager" with subresource "scale" using apps/v1: .spec.replicas',
  details: {
    causes: [
      {
        reason: "FieldManagerConflict",
        message: 'conflict with "kube-controller-manager" with subresource "scale" using apps/v1',
        field: ".spec.replicas",
      },
    ],
  },
};

async function start(options: WireOptions = {}): Promise<{ server: ApiServer; editor: LspClient }> {
  const server = await startApiServer();
  toClose.push(() => server.close());
  for (const name of ["web", "api"]) {
    server.answer(objectPath(name), { body: liveObject(name) });
    server.answer(dryRun(name), { status: 409, body: conflict });
  }
  server.answer(reviews, { status: 201, body: { status: { allowed: true } } });
  declareDryRuns(server, "apis/apps/v1", "/apis/apps/v1/namespaces/{namespace}/deployments/{name}");
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const editor = await startWire({ settings, connected: [], ...options });
  toClose.push(() => editor.stop());
  return { server, editor };
}

/** The lenses that state a failure, without the choices beside them. */
const lensesOf = async (editor: LspClient): Promise<readonly CodeLens[]> =>
  ((await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } })) ?? []).filter(({ command }) =>
    command?.title.startsWith("$(error)"),
  );
const titlesOf = async (editor: LspClient): Promise<readonly (string | undefined)[]> =>
  (await lensesOf(editor)).map(({ command }) => command?.title);
const untilTitles = (editor: LspClient, ...titles: readonly string[]): Promise<unknown> =>
  editor.until(
    () => titlesOf(editor),
    (found) => JSON.stringify(found) === JSON.stringify(titles),
  );
const conflicts = "$(error) Conflict with the HPA";
const verdict = "$(error) Apply will fail (1 apply conflict)";
const confirmed = `${verdict} · confirmed by the cluster`;
const second = manifest.replace("name: web\n", "name: api\n");

test("each conflict gets one lens once its live object arrives", async () => {
  const { server, editor } = await start();
  await editor.open(uri, `${manifest}---\n${second}`);
  expect(await titlesOf(editor)).toEqual([]);
  await untilTitles(editor, conflicts, conflicts);
  expect((await lensesOf(editor)).map(({ range }) => range.start.line)).toEqual([6, manifest.split("\n").length + 6]);
  expect(server.requests.filter(isSent)).toEqual([]);
});

test("confirmation precedes the dry run, whose result goes to the caller and the object's lens", async () => {
  const { server, editor } = await start();
  await editor.open(uri, `${manifest}---\n${second}`);
  await untilTitles(editor, conflicts, conflicts);
  const params = { uri, position: { line: manifest.split("\n").length, character: 0 } };
  const plan: DryRunPlanResponse = await editor.connection.sendRequest(dryRunPlanRequest, params);
  expect(plan).toEqual({
    question: "Send a dry run to test?",
    detail: expect.stringContaining(`Deployment shop/api is sent to ${server.url} as a dry run by team-cd. `),
    plan: { object: "Deployment shop/api", context: "test", server: server.url, as: "team-cd" },
  });
  expect(server.requests.filter(isSent)).toEqual([]);

  const answer: DryRunResponse = await verified(editor, params);
  expect(answer).toEqual({
    summary: `As expected, the cluster would refuse it: ${conflict.message}`,
    details: [],
    severity: "information",
  });
  expect(server.requests.filter(isSent)).toEqual([reviews, dryRun("api")]);
  await untilTitles(editor, confirmed, conflicts, conflicts);
  expect((await lensesOf(editor))[0]).toMatchObject({
    range: { start: params.position },
    command: { command: previewApplyCommand, arguments: [{ uri, object: expect.stringContaining("api") }] },
  });
  await editor.change(uri, `${manifest}---\n${second.replace("replicas: 3", "replicas: 4")}`);
  await untilTitles(editor, conflicts, conflicts);
});

test("a dry run that differs from the confirmed one is not sent", async () => {
  const { server, editor } = await start();
  await editor.open(uri, manifest);
  await untilTitles(editor, conflicts);
  const agreed = { object: "Deployment shop/web", context: "other", server: server.url, as: "team-cd" };
  for (const given of [{ agreed }, {}]) {
    const answer = await editor.connection.sendRequest(dryRunRequest, {
      uri,
      position: { line: 0, character: 0 },
      ...given,
    });
    expect(answer).toMatchObject({
      summary: "Not verified: the object or its cluster changed after you confirmed",
      severity: "warning",
    });
  }
  expect(server.requests.filter(isSent)).toEqual([]);
});

test("lenses are refreshed when a live object arrives and when a dry run finishes", async () => {
  const { editor } = await start();
  await editor.open(uri, manifest);
  expect([await titlesOf(editor), editor.lensRefreshes()]).toEqual([[], 0]);
  const untilTold = (before: number): Promise<number> =>
    editor.until(
      async () => editor.lensRefreshes(),
      (count) => count > before,
    );
  const before = await untilTold(0);
  expect(await titlesOf(editor)).toEqual([conflicts]);
  await verified(editor, { uri, position: { line: 0, character: 0 } });
  await untilTold(before);
  await untilTitles(editor, confirmed, conflicts);
});

test("without patch permission no dry run is sent, and the reason is shown", async () => {
  const { server, editor } = await start();
  server.answer(reviews, { status: 201, body: { status: { allowed: false } } });
  await editor.open(uri, manifest);
  await untilTitles(editor, conflicts);
  const answer = await verified(editor, { uri, position: { line: 3, character: 0 } });
  expect(answer).toEqual({
    summary: 'Not verified: A dry run needs the right to patch deployments "web" in namespace shop: nothing was sent',
    details: [],
    severity: "warning",
  });
  // For the kind, and then for the object's name.
  expect(server.requests.filter(isSent)).toEqual([reviews, reviews]);
  await untilTitles(editor, `${verdict} · the dry run didn't work`, conflicts);
});

test("a server without dry-run support is sent nothing, and the reason is shown", async () => {
  const { server, editor } = await start();
  declareDryRuns(server, "apis/apps/v1");
  await editor.open(uri, manifest);
  await untilTitles(editor, conflicts);
  expect(await verified(editor, { uri, position: { line: 3, character: 0 } })).toEqual({
    summary:
      "Not verified: The server doesn't say that it can only try an apply of deployments, and might store it: nothing was sent",
    details: [],
    severity: "warning",
  });
  expect(server.requests.filter(isSent)).toEqual([]);
});

test("without a connection there is no lens, and a verify request sends nothing", async () => {
  const { server, editor } = await start();
  await editor.configure({ cluster: { connect: "ask", kubeconfig: server.kubeconfig() } });
  await editor.open(uri, manifest);
  await editor.until(
    async () => editor.statuses.get(uri)?.text,
    (text) => text === "not connected · test",
  );
  const params = { uri, position: { line: 0, character: 0 } };
  expect(await titlesOf(editor)).toEqual([]);
  expect(await editor.connection.sendRequest(dryRunPlanRequest, params)).toEqual({
    problem: expect.stringMatching(/[Nn]ot connected/),
  });
  expect(await editor.connection.sendRequest(dryRunRequest, params)).toMatchObject({ severity: "warning" });
  expect(server.requests).toEqual([]);
});

test("a save triggers a dry run only with verify.onSave", async () => {
  const { server, editor } = await start();
  await editor.open(uri, manifest);
  await untilTitles(editor, conflicts);
  await editor.save(uri);
  await titlesOf(editor);
  expect(server.requests.filter(isSent)).toEqual([]);
  await editor.configure({ cluster: { connect: "auto", kubeconfig: server.kubeconfig() }, verify: { onSave: true } });
  await untilTitles(editor, conflicts);
  await editor.save(uri);
  await untilTitles(editor, confirmed, conflicts);
  expect(server.requests.filter(isSent)).toEqual([reviews, dryRun()]);
});

test("an editor without our commands is offered no lens", async () => {
  const { server } = await start();
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const ours = await startWire({ settings, connected: [] });
  const other = await startWire({ settings });
  for (const editor of [ours, other]) toClose.push(() => editor.stop());
  expect([ours.initialized.capabilities.codeLensProvider, other.initialized.capabilities.codeLensProvider]).toEqual([
    {},
    undefined,
  ]);
});

/** Confirms the dry run. */
async function verified(editor: LspClient, params: DocumentPositionParams): Promise<DryRunResponse> {
  const asked: DryRunPlanResponse = await editor.connection.sendRequest(dryRunPlanRequest, params);
  if ("problem" in asked) throw new Error(asked.problem);
  return editor.connection.sendRequest(dryRunRequest, { ...params, agreed: asked.plan });
}

test("a rejected dry run of my change is a failure in the Changes view and its badge, until the next edit", async () => {
  const { server } = await start();
  const denial = {
    kind: "Status",
    status: "Failure",
    code: 400,
    message: 'admission webhook "images.example.org" denied the request',
  };
  server.answer(dryRun(), { status: 400, body: denial });
  const repository = repositoryWith({ "web.yaml": manifest.replace("  replicas: 3\n", "") });
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const { editor, uriOf, type, viewWith, getTree } = await editRepository(repository, { settings });
  await type("web.yaml", "web:1", "web:2");
  await viewWith("update shop/web");
  const location: DocumentPositionParams = { uri: uriOf("web.yaml"), position: { line: 0, character: 0 } };
  const proposal = await editor.until(
    () => editor.connection.sendRequest<DryRunPlanResponse>(dryRunPlanRequest, location),
    (answer) => "plan" in answer,
  );
  await editor.connection.sendRequest(dryRunRequest, { ...location, agreed: "plan" in proposal && proposal.plan });
  expect(await viewWith("fail shop/web")).toContain(`Fails: ${denial.message}`);
  expect((await getTree())?.harmCount).toBe(1);
  await type("web.yaml", "web:2", "web:3");
  expect(await viewWith("update shop/web")).not.toContain("fail");
});

test("an accepted dry run ends a predicted failure in the Changes view too", async () => {
  const { server } = await start();
  server.answer(dryRun(), { body: JSON.parse(JSON.stringify(liveObject("web")).replace("web:1", "web:2")) });
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const { editor, uriOf, type, viewWith } = await editRepository(repositoryWith({ "web.yaml": manifest }), {
    settings,
  });
  await type("web.yaml", "web:1", "web:2");
  await viewWith("fail shop/web");
  const location: DocumentPositionParams = { uri: uriOf("web.yaml"), position: { line: 0, character: 0 } };
  const proposal = await editor.until(
    () => editor.connection.sendRequest<DryRunPlanResponse>(dryRunPlanRequest, location),
    (answer) => "plan" in answer,
  );
  await editor.connection.sendRequest(dryRunRequest, { ...location, agreed: "plan" in proposal && proposal.plan });
  expect(await viewWith("update shop/web")).not.toContain("fail");
});
