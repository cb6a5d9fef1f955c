name: Desktops

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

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
          node-version: 26
          cache: npm
      - run: npm ci --ignore-scripts
      - name: Download the declared Electron, so that the tests cannot use the substitute
        run: node tools/setup/download-electron.mjs
      # As on a newcomer's computer: no root, and AppArmor denies user namespaces. Without CI, the tests that need root
      # are skipped instead of failed.
      - run: env -u CI npm test
      - name: Check that the window is visible under X11 and Wayland
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update && sudo apt-get install --yes weston x11-utils xvfb
          npx playwright test test/app/visible-window.spec.ts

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
          node-version: 26
          cache: npm
      - run: npm ci --ignore-scripts
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes rpm xvfb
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

      - uses: actions/upload-artifact@v7
        with:
          name: evenkeel-${{ matrix.os }}
          if-no-files-found: error
          path: |
            dist/*.deb
            dist/*.rpm
            dist/*.AppImage
            dist/*.dmg
            dist/*.exe
