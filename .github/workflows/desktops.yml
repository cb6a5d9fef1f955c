name: Desktops

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
          cache: npm
      - run: npm ci --ignore-scripts
      - name: Download the declared Electron, so that the tests cannot use the substitute
        run: node tools/setup/download-electron.mjs
      - name: Install the system packages, and allow the namespaces of the test cluster
        if: runner.os == 'Linux'
        run: |
          sudo "$(command -v node)" tools/setup/prepare.mjs app tests
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install PostgreSQL
        if: runner.os == 'macOS'
        run: |
          brew install postgresql@18
          echo "$(brew --prefix postgresql@18)/bin" >> "$GITHUB_PATH"
      - if: runner.os != 'Windows'
        run: npm test
      # The test cluster needs Linux or macOS.
      - if: runner.os == 'Windows'
        run: npm run types && npm run test:unit

  package:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-2025, macos-15, macos-15-intel]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
          cache: npm
      - run: npm ci --ignore-scripts
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes rpm xvfb libfuse2t64
      - name: Build the installers
        run: npm run package
        env:
          # Without a certificate, the macOS app is signed ad hoc and the Windows installer is not signed.
          CSC_LINK: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE || '' }}
          CSC_KEY_PASSWORD: ${{ secrets.MAC_CERTIFICATE_PASSWORD }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_APP_SPECIFIC_PASSWORD: ${{ secrets.APPLE_APP_SPECIFIC_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
          WIN_CSC_LINK: ${{ secrets.WINDOWS_CERTIFICATE }}
          WIN_CSC_KEY_PASSWORD: ${{ secrets.WINDOWS_CERTIFICATE_PASSWORD }}

      - name: Try the .deb, the AppImage and the .rpm
        if: runner.os == 'Linux'
        run: |
          sudo apt-get install --yes ./dist/*.deb
          xvfb-run npx tsx tools/setup/smoke-test.ts /usr/bin/evenkeel /opt/Evenkeel/evenkeel
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          xvfb-run npx tsx tools/setup/smoke-test.ts "$PWD"/dist/*.AppImage "$PWD"/dist/*.AppImage
          docker run --rm --volume "$PWD/dist:/dist:ro" fedora sh -c 'dnf install -y /dist/*.rpm && evenkeel list'
      - name: Try the disk image
        if: runner.os == 'macOS'
        run: |
          hdiutil attach dist/*.dmg -mountpoint "$RUNNER_TEMP/image"
          app=$RUNNER_TEMP/Evenkeel.app
          ditto "$RUNNER_TEMP/image/Evenkeel.app" "$app"
          codesign --verify --deep --strict "$app"
          plutil -extract NSLocalNetworkUsageDescription raw "$app/Contents/Info.plist"
          npx tsx tools/setup/smoke-test.ts "$app/Contents/Resources/bin/evenkeel" "$app/Contents/MacOS/Evenkeel"
      - name: Try the installer
        if: runner.os == 'Windows'
        shell: pwsh
        run: |
          $app = "$env:RUNNER_TEMP\Evenkeel"
          Start-Process (Get-Item dist\*.exe).FullName -ArgumentList '/S', "/D=$app" -Wait
          $path = [Environment]::GetEnvironmentVariable('Path', 'User') -split ';'
          if ($path -notcontains "$app\resources\bin") { throw 'The launcher is not on PATH.' }
          npx tsx tools/setup/smoke-test.ts "$app\resources\bin\evenkeel.cmd" "$app\Evenkeel.exe"

      - uses: actions/upload-artifact@v4
        with:
          name: evenkeel-${{ matrix.os }}
          if-no-files-found: error
          path: |
            dist/*.deb
            dist/*.rpm
            dist/*.AppImage
            dist/*.dmg
            dist/*.exe
