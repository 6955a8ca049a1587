# Runs one script of .ci on Debian 12. The other workflows call this one.
name: Checks

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true
      minutes:
        type: number
        required: true
      logs:
        description: Name of the artifact with the logs of a failed run
        type: string
        default: logs

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    container:
      # Debian 12 with the required Node.
      image: node:26-bookworm
      # The lab boots hosts with systemd-nspawn. Their overlay mounts need volumes, since overlays do not nest.
      options: --privileged --init --cgroupns=host
      volumes:
        - /tmp
        - /var/tmp
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update -qq && apt-get install -y -qq iproute2 python3-pip python3-venv
      - run: bash -c "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: ${{ inputs.logs }}
          path: |
            .cache/proof
            .cache/soak
          include-hidden-files: true
          if-no-files-found: ignore
