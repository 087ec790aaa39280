#!/usr/bin/env bash
# The step of action.yml. Inputs arrive as variables, so that none of them is interpreted by the shell.
set -euo pipefail

token=${INPUT_TOKEN:-}
unset INPUT_TOKEN
check=(node "$GITHUB_ACTION_PATH/dist/cli.cjs" check "--fail-on=$INPUT_FAIL_ON")
path=$INPUT_PATH
while IFS= read -r argument; do
  [ -z "$argument" ] || check+=("$argument")
  # An overlay, a chart or a helmfile takes the place of the path.
  case $argument in -k* | --kustomize* | --helm*) path= ;; esac
done <<<"${INPUT_ARGS:-}"
[ -z "$path" ] || check+=(--recursive "--filename=$path")
[ -z "${INPUT_BASE:-}" ] || check+=("--base=$INPUT_BASE")
# The two flags must name the same revision.
[ -z "${INPUT_CHANGED_SINCE:-}" ] || check+=("--changed-since=${INPUT_BASE:-$INPUT_CHANGED_SINCE}")

report=$(mktemp "$RUNNER_TEMP/field-ownership.XXXXXX")
status=0
"${check[@]}" --output=github "--markdown-file=$report" || status=$?
[ -s "$report" ] || echo "### Not checked: the job's log says why" >"$report"
cat "$report" >>"$GITHUB_STEP_SUMMARY"
echo "report=$report" >>"$GITHUB_OUTPUT"

if [ -n "$token" ] && [ -n "${PULL_REQUEST:-}" ]; then
  # Each check has a comment of its own, so that an empty plan for one cluster never replaces a failure for another.
  key=${INPUT_COMMENT_ID:-"${GITHUB_WORKFLOW:-} ${GITHUB_JOB:-} ${JOB_INDEX:-} ${INPUT_BASE:+base} $INPUT_PATH ${INPUT_ARGS:-}"}
  GH_TOKEN=$token COMMENT_KEY=$key CHECK_STATUS=$status NODE_USE_ENV_PROXY=1 node "$GITHUB_ACTION_PATH/dist/githubComment.cjs" "$report"
fi
exit "$status"
