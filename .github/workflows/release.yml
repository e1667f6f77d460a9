name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        run: |
          expected="v$(jq -r .version package.json)"
          if [ "$GITHUB_REF_NAME" != "$expected" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the package is $expected. See docs/releases.md."
            exit 1
          fi

  test:
    needs: version
    uses: ./.github/workflows/test.yml

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
    env:
      # The prebuilt tree goes to its own repository if there is one. See docs/releases.md.
      TREE_REMOTE: https://github.com/${{ vars.DEPLOY_REPOSITORY || github.repository }}
      TREE_BRANCH: ${{ vars.DEPLOY_REPOSITORY && 'main' || 'release' }}
      TREE_PATH: ${{ !vars.DEPLOY_REPOSITORY && '/tree/release' || '' }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: cargo xtask package
      - name: Fetch the previous prebuilt tree
        env:
          GH_TOKEN: ${{ vars.DEPLOY_REPOSITORY && secrets.DEPLOY_REPOSITORY_TOKEN || github.token }}
        run: |
          gh auth setup-git
          previous="$(git ls-remote "$TREE_REMOTE" "refs/heads/$TREE_BRANCH")"
          if [ -n "$previous" ]; then
            git fetch --no-tags "$TREE_REMOTE" "refs/heads/$TREE_BRANCH:refs/heads/prebuilt"
          fi
      - name: Commit the prebuilt tree
        run: |
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          cargo xtask package --branch prebuilt --repository "$TREE_REMOTE$TREE_PATH"
      # Before the release, because this step can be repeated after a failure and that one cannot.
      - name: Publish the prebuilt tree
        env:
          GH_TOKEN: ${{ vars.DEPLOY_REPOSITORY && secrets.DEPLOY_REPOSITORY_TOKEN || github.token }}
        run: git push "$TREE_REMOTE" "refs/heads/prebuilt:refs/heads/$TREE_BRANCH"
      - name: Publish the package
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum fencepost-*.tgz > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes fencepost-*.tgz SHA256SUMS
