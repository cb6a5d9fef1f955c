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
  # What the native module is built from, and its binaries for other systems.
  - "!node_modules/node-addon-api/**"
  - "!node_modules/@photostructure/sqlite/src/**"
  - "!node_modules/@photostructure/sqlite/{binding.gyp,CHANGELOG.md}"
  - "!node_modules/@photostructure/sqlite/dist/*.{map,mjs,mts,cts}"
  - "!node_modules/@photostructure/sqlite/prebuilds/!(${platform}-${arch})/**"
  - "!node_modules/@photostructure/sqlite/prebuilds/**/*musl*"
extraResources:
  - from: packaging/evenkeel-watch.service
    to: evenkeel-watch.service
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
linux:
  target: [dir, deb]
  executableName: evenkeel
  category: System
  maintainer: The Evenkeel authors <evenkeel@users.noreply.github.com>
  synopsis: Desktop console for data clusters reached over nothing but SSH
  icon: packaging/icons
  syncDesktopName: true
deb:
  packageCategory: admin
  depends:
    - libgtk-3-0 | libgtk-3-0t64
    - libnss3
    - libasound2 | libasound2t64
    - libgbm1
    - libdrm2
    - libcups2 | libcups2t64
    - libatk-bridge2.0-0 | libatk-bridge2.0-0t64
    - libxkbcommon0
    - libxcomposite1
    - libxdamage1
    - libxrandr2
  # libsecret keeps secrets in the desktop's keyring; without it they are asked once a session.
  recommends: [libsecret-1-0, libnotify4, xdg-utils]
mac:
  target: [dmg]
  category: public.app-category.developer-tools
  icon: packaging/icons/1024x1024.png
win:
  target: [nsis]
  icon: packaging/icons/256x256.png
