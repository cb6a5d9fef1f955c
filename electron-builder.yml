# What is packaged. Fuses and files are checked on the installed package by test/app/packaged.spec.ts.
appId: org.evenkeel.Evenkeel
productName: Evenkeel
directories:
  output: dist
  buildResources: packaging
# No update feed: a new version is a package that a person installs.
publish: null
# The only native module comes with its binaries for every system.
npmRebuild: false
asar: true
electronLanguages: [en-US, zh-CN]
files:
  - out/main/**
  - out/preload/**
  - out/renderer/**
  - package.json
  # The build has bundled every dependency except the native module and its loader.
  - "!node_modules/!(@photostructure|node-gyp-build){,/**}"
  # What the native module is built from.
  - "!node_modules/@photostructure/sqlite/src/**"
  - "!node_modules/@photostructure/sqlite/{binding.gyp,CHANGELOG.md}"
  - "!node_modules/@photostructure/sqlite/dist/*.{map,mjs,mts,cts}"
  - "!node_modules/@photostructure/sqlite/prebuilds/**/*musl*"
extraResources:
  - { from: LICENSE, to: LICENSE }
afterPack: packaging/after-pack.mjs
electronFuses:
  runAsNode: false
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableCookieEncryption: true
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
  # Flipping a fuse invalidates Electron's signature, and Apple Silicon runs no program without one.
  resetAdHocDarwinSignature: true
# Each system names its own SQLite binary, because ${platform} is the machine that builds. A list of exclusions alone
# would package the whole checkout, so each also names package.json.
linux:
  target: [dir, deb, rpm, AppImage]
  files: [package.json, "!node_modules/@photostructure/sqlite/prebuilds/!(linux-${arch})/**"]
  extraResources:
    - { from: packaging/launcher/evenkeel, to: bin/evenkeel }
    - { from: packaging/evenkeel-watch.service, to: evenkeel-watch.service }
  executableName: evenkeel
  category: System
  maintainer: The Evenkeel authors <evenkeel@users.noreply.github.com>
  synopsis: Desktop console for data clusters reached over nothing but SSH
  icon: packaging/icons
  syncDesktopName: true
deb:
  packageCategory: admin
  afterInstall: packaging/linux/after-install.sh
  afterRemove: packaging/linux/after-remove.sh
  fpm: [--before-remove, packaging/linux/before-remove.sh]
  depends:
    - libgtk-3-0 | libgtk-3-0t64
    - libnss3
    # On Ubuntu 24.04, an emulation that Electron cannot use also provides the old name.
    - libasound2t64 | libasound2
    - libgbm1
    - libdrm2
    - libcups2 | libcups2t64
    - libatk-bridge2.0-0 | libatk-bridge2.0-0t64
    - libxkbcommon0
    - libxcomposite1
    - libxdamage1
    - libxrandr2
  # libsecret keeps secrets in the desktop's keyring; without it they are asked once a session.
  recommends: [libsecret-1-0, libnotify4, xdg-utils, dbus-bin]
rpm:
  afterInstall: packaging/linux/after-install.sh
  afterRemove: packaging/linux/after-remove.sh
  fpm: [--before-remove, packaging/linux/before-remove.sh]
  # Libraries are named by file, because their packages have different names in Fedora and SUSE.
  depends:
    - libgtk-3.so.0()(64bit)
    - libnss3.so()(64bit)
    - libasound.so.2()(64bit)
    - libgbm.so.1()(64bit)
    - libcups.so.2()(64bit)
toolsets:
  # The default runtime needs libfuse2, which Ubuntu no longer installs. This one is linked statically.
  appimage: "1.0.3"
appImage:
  # With some runtimes, the menu entry would pass --no-sandbox by default.
  executableArgs: []
mac:
  target: [dmg]
  files: [package.json, "!node_modules/@photostructure/sqlite/prebuilds/!(darwin-${arch})/**"]
  extraResources:
    - { from: packaging/launcher/evenkeel, to: bin/evenkeel }
  extendInfo:
    NSLocalNetworkUsageDescription: Evenkeel connects by SSH to the cluster hosts that you add.
  category: public.app-category.developer-tools
  icon: packaging/icons/1024x1024.png
win:
  target: [nsis]
  files: [package.json, "!node_modules/@photostructure/sqlite/prebuilds/!(win32-${arch})/**"]
  extraResources:
    - { from: packaging/launcher/evenkeel.cmd, to: bin/evenkeel.cmd }
    - { from: packaging/windows/edit-path.ps1, to: edit-path.ps1 }
  icon: packaging/icons/256x256.png
nsis:
  include: packaging/windows/installer.nsh
