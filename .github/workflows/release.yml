# Drafts a release from a version tag, if every test passes on that commit.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  all-tests:
    uses: ./.github/workflows/all-tests.yml

  desktops:
    uses: ./.github/workflows/desktops.yml
    secrets: inherit

  draft:
    needs: [all-tests, desktops]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          pattern: evenkeel-*
          merge-multiple: true
          path: ${{ runner.temp }}/release
      - run: npm pack --pack-destination "$RUNNER_TEMP/release"
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." "$RUNNER_TEMP"/release/*
        env:
          GH_TOKEN: ${{ github.token }}
