import { expect, onTestFinished, test, vi } from "vitest";
import { createChangeEvents } from "../../../../server/applyPlan/analysis/changeEvents.ts";

type Arguments = Parameters<typeof createChangeEvents>;

test("events go on after a listener has thrown", async () => {
  const logged = Promise.withResolvers<string>();
  const sources = {
    graph: { onChange: () => () => undefined },
    openFiles: { listAll: () => [] },
  } as unknown as Arguments[0];
  const events = createChangeEvents(
    sources,
    {} as Arguments[1],
    async () => undefined,
    (_, text) => logged.resolve(text),
  );
  onTestFinished(events.dispose);
  const delivered = Promise.withResolvers<readonly string[]>();
  events.listen(
    vi.fn(delivered.resolve).mockImplementationOnce(() => {
      throw new RangeError("canary");
    }),
  );
  events.notify("first");
  expect(await logged.promise).not.toContain("canary");
  events.notify("second");
  expect(await delivered.promise).toEqual(["second"]);
});
