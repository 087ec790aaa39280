# A tag like v0.5.0 builds, tests and publishes that version. A manual start is a trial run, which publishes nothing.
# The stores trust this file by its name. RELEASING.md has the steps that set this up.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    outputs:
      name: ${{ steps.package.outputs.name }}
      version: ${{ steps.package.outputs.version }}
      prerelease: ${{ steps.package.outputs.prerelease }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - name: Check the address, the version and the changelog
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
        run: node scripts/releaseCheck.ts "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" ${TAG:+"$TAG"}
      # As VS Code recommends, a version with an odd minor number is a pre-release.
      - name: Read the name and the version
        id: package
        run: |
          name=$(node -p 'require("./package.json").name')
          version=$(node -p 'require("./package.json").version')
          minor=$(cut -d. -f2 <<<"$version")
          {
            echo "name=$name"
            echo "version=$version"
            if [ $((minor % 2)) -eq 1 ]; then echo "prerelease=true"; fi
          } >>"$GITHUB_OUTPUT"
      - run: npm ci
      - run: npm test
      - run: npm run test:extended
        env:
          TEST_SHORT: "0"
      - name: Pack the extension
        env:
          PRERELEASE: ${{ steps.package.outputs.prerelease }}
        run: npm run package -- --revision "$GITHUB_REF_NAME" ${PRERELEASE:+--pre-release}
      - run: npm run package:npm
      - name: Install and run the npm package
        run: |
          npm install --global --prefix "$RUNNER_TEMP/installed" ./dist/*.tgz
          "$RUNNER_TEMP/installed/bin/kubectl-ownership" --version
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: packages
          path: |
            dist/*.vsix
            dist/*.tgz
          if-no-files-found: error
          overwrite: true

  # Each executable contains the Node.js that builds it, so each platform builds its own.
  executables:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, macos-15-intel, windows-latest]
    runs-on: ${{ matrix.os }}
    # Node.js does not support single executables on Intel Macs, so that build may break with any update. The script
    # packs only an executable that starts.
    continue-on-error: ${{ matrix.os == 'macos-15-intel' }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          check-latest: true
      - run: npm ci --ignore-scripts
      - run: node esbuild.mjs
      - run: node scripts/executable.ts
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: executable-${{ matrix.os }}
          path: dist/release/*.tar.gz
          if-no-files-found: error
          overwrite: true

  # The files of the release on GitHub: the packages and executables, with their checksums and the krew manifest.
  assets:
    needs: executables
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
          path: release
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: executable-*
          path: release
          merge-multiple: true
      - run: node scripts/releaseIndex.ts release
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: assets
          path: release
          if-no-files-found: error
          overwrite: true

  # The jobs below publish, and each can be repeated. They check out nothing, so that no test and no dependency of the
  # project ever sees a credential.
  github:
    if: github.event_name == 'push'
    needs: [build, assets]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: assets
      # A published release keeps its files, since krew's index holds their checksums. An interrupted upload can leave
      # a draft.
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          PRERELEASE: ${{ needs.build.outputs.prerelease }}
        run: |
          case "$(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft)" in
            false)
              echo "::notice::$GITHUB_REF_NAME is already released"
              ;;
            true)
              gh release upload "$GITHUB_REF_NAME" ./* --clobber
              gh release edit "$GITHUB_REF_NAME" --draft=false
              ;;
            *)
              gh release create "$GITHUB_REF_NAME" ./* --verify-tag --generate-notes ${PRERELEASE:+--prerelease}
              ;;
          esac

  marketplace:
    if: github.event_name == 'push'
    needs: [build, assets]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    permissions:
      id-token: write
    env:
      USES_AZURE: ${{ secrets.VSCE_PAT == '' && vars.AZURE_CLIENT_ID != '' }}
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
      # vsce's --azure-credential takes the session of the Azure CLI that this step leaves.
      - if: env.USES_AZURE == 'true'
        uses: azure/login@f5d393ae46f8fde4be8b75f32e3fc50e654ad0ca # v3.0.1
        with:
          client-id: ${{ vars.AZURE_CLIENT_ID }}
          tenant-id: ${{ vars.AZURE_TENANT_ID }}
          allow-no-subscriptions: true
      # The publisher's page adds a member by this ID, which only the identity itself can ask for.
      - name: Print the identity's ID for the Marketplace
        if: env.USES_AZURE == 'true'
        continue-on-error: true
        run: >-
          az rest --url https://app.vssps.visualstudio.com/_apis/profile/profiles/me
          --resource 499b84ac-1321-427f-aa17-267ca6975798 --query id --output tsv
      # Neither --azure-credential nor --oidc has been tried against the Marketplace. vsce never falls back from one way
      # of signing in to another.
      - name: Publish
        env:
          VSCE_PAT: ${{ secrets.VSCE_PAT }}
        run: |
          if [ -n "$VSCE_PAT" ]; then
            npx --yes @vscode/vsce@4.1.0 publish --skip-duplicate --packagePath ./*.vsix
          elif [ "$USES_AZURE" = true ]; then
            npx --yes @vscode/vsce@4.1.0 publish --skip-duplicate --azure-credential --packagePath ./*.vsix
          else
            npx --yes @vscode/vsce@4.1.0 publish --skip-duplicate --oidc --packagePath ./*.vsix
          fi

  open-vsx:
    if: github.event_name == 'push'
    needs: [build, assets]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
      # ovsx uses trusted publishing unless it has a token.
      - name: Publish
        env:
          OVSX_PAT: ${{ secrets.OVSX_PAT }}
        run: npx --yes ovsx@1.4.0 publish --skip-duplicate ./*.vsix

  npm:
    if: github.event_name == 'push'
    needs: [build, assets]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
      # npm tries trusted publishing first, and then the token. It has no flag that skips a published version.
      - name: Publish
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
          NAME: ${{ needs.build.outputs.name }}
          VERSION: ${{ needs.build.outputs.version }}
          DIST_TAG: ${{ needs.build.outputs.prerelease && 'next' || 'latest' }}
        run: |
          if [ "$(npm view "$NAME@$VERSION" version)" = "$VERSION" ]; then
            echo "::notice::$NAME@$VERSION is already published"
          else
            npm publish ./*.tgz --access public --tag "$DIST_TAG"
          fi
