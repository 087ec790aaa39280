name: Kubernetes Field Ownership
description: Predicts what applying a change will do to the cluster, with read access only.
inputs:
  path:
    description: The folder or file to check, with its subfolders.
    default: .
  changed-since:
    description: A Git revision. Only what the changes since then affect is checked.
    default: ${{ github.event.pull_request.base.sha }}
  base:
    description: A Git revision to compare with instead of a cluster, so that the job needs no credentials.
    default: ""
  fail-on:
    description: What fails the step. data-loss is an error or a loss of data, and error lets a loss pass. The others are warning, information, hint and never.
    default: data-loss
  args:
    description: Further arguments of kubectl ownership check, one per line. --kustomize, --helm and --helmfile take the place of path.
    default: ""
  github-token:
    description: With a token that may write pull requests, the report is kept in one comment. An empty plan gets none.
    default: ""
  comment-id:
    description: Names the comment that this step updates. By default each job, path and list of arguments has its own.
    default: ""
outputs:
  report:
    description: The path of the Markdown report.
    value: ${{ steps.check.outputs.report }}
runs:
  using: composite
  steps:
    - name: Build kubectl-ownership
      shell: bash
      working-directory: ${{ github.action_path }}
      run: npm ci --omit=dev --ignore-scripts --no-audit --no-fund && node esbuild.mjs
    - name: Check
      id: check
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/githubAction.sh"
      env:
        INPUT_PATH: ${{ inputs.path }}
        INPUT_CHANGED_SINCE: ${{ inputs.changed-since }}
        INPUT_BASE: ${{ inputs.base }}
        INPUT_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_ARGS: ${{ inputs.args }}
        INPUT_TOKEN: ${{ inputs.github-token }}
        INPUT_COMMENT_ID: ${{ inputs.comment-id }}
        JOB_INDEX: ${{ strategy.job-index }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
