# Runs every test, including those that .ci/run leaves out for its budget.
name: All tests

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        # Each name but the first is a part of `npm run test:matrix`.
        part:
          [
            all,
            every-step,
            installations,
            jvm-installations,
            jvm-month,
            long-runs,
            lost-hosts,
            months,
            old-databases,
            old-jvm,
            older-programs,
            outages,
            pages,
            patch-faults,
            patches,
            probes,
            systems,
            tools,
            window-jobs,
            windows,
          ]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          # One test builds the previous release.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/micromamba
          init-shell: none
      - name: Make room for the lab's layers
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /opt/ghc
      # The lab takes packages from the system that it runs on, which must be Debian 12. It needs namespaces, cgroups and
      # loop devices, and mounts overlays, which cannot be written to the container's own overlay.
      - name: Run the tests
        run: >
          docker run --rm --init --privileged --cgroupns host --shm-size 2g --env CI=true
          --volume /dev:/dev --tmpfs /run:exec,dev,suid --volume /tmp --volume /var/cache/evenkeel-lab
          --volume "$RUNNER_TEMP/micromamba:/usr/local/bin/micromamba:ro"
          --volume "$PWD:/checkout" --workdir /checkout node:26-bookworm
          sh -ec 'chmod 1777 /tmp; git config --global safe.directory "*"; npm run $0'
          "${{ matrix.part == 'all' && 'test:all' || format('test:matrix {0}', matrix.part) }}"
      - if: always()
        run: sudo chown --recursive "$USER" .
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: test-results-${{ matrix.part }}
          path: |
            artifacts/test-results.json
            artifacts/lab-logs
            test-results
