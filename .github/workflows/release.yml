# Builds and checks the files of a release, and keeps them as an artifact of the run. It runs on request, and for a tag
# such as v1.0.0. It publishes nothing, and has no permission to do so. See docs/contribute/release.md.
name: Release

on:
  push:
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: test "althing ${GITHUB_REF_NAME#v}" = "$(./althing --version)"
      # The JDK for arm64 must have the folder jmods, which Temurin lacks. Debian's JDK would need a very new C library.
      - id: arm
        uses: actions/setup-java@v5
        with:
          distribution: zulu
          java-version: '25'
          architecture: aarch64
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: azure/setup-helm@v4
      - name: Install the programs that build and check a release
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq mmdebstrap debian-archive-keyring uidmap qemu-user-static bubblewrap umoci
          # mmdebstrap and bubblewrap create user namespaces, which Ubuntu restricts.
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Build
        env:
          ARM_JDK: ${{ steps.arm.outputs.path }}
        run: |
          mkdir -p target/release-inputs/linux-aarch64
          ln -s "$ARM_JDK" target/release-inputs/linux-aarch64/jdk
          ./althing release --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Check
        run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" ./althing test --only ReleaseTest -Dalthing.release=target/release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release/
          compression-level: 0
      # A later build needs these files to give the same checksums.
      - uses: actions/upload-artifact@v4
        with:
          name: release-inputs
          path: |
            target/release-inputs/*/base.tar
            target/release-inputs/authorities/
