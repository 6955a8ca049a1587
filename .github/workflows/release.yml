name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  proof:
    uses: ./.github/workflows/checks.yml
    with:
      command: .ci/proof --all
      # The 90 minutes of the gate, its installations, and a slower machine.
      minutes: 240
      logs: proof

  artifacts:
    uses: ./.github/workflows/checks.yml
    with:
      command: npm run check:release
      minutes: 20
      logs: artifacts

  release:
    needs: [ci, proof, artifacts]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Check that the tag is the package's version
        run: |
          version=$(node -p 'require("./package.json").version')
          test "$GITHUB_REF_NAME" = "v$version"
          echo "VERSION=$version" >>"$GITHUB_ENV"
          echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - run: buildah pull "docker.io/library/$(sed -n 's/^ARG NODE_IMAGE=//p' Dockerfile)"
      - run: npm run release -- --image "$IMAGE" && ls dist/*.oci.tar
      - name: Run lintian on Debian 12
        run: docker run --rm -v "$PWD/dist:/dist:ro" debian:12 sh -ec 'apt-get update -qq; apt-get install -y -qq lintian; lintian --fail-on error /dist/*.deb'
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - run: docker buildx build --platform linux/amd64,linux/arm64 --sbom=true --tag "$IMAGE:$VERSION" --push .
      - uses: azure/setup-helm@v5
      # test/support/chart-registry.ts runs this step against a registry on loopback.
      - name: Push the charts
        run: |
          printf %s "$TOKEN" | helm registry login "${IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin
          helm push "dist/understudy-$VERSION.tgz" "oci://$IMAGE/charts"
          helm push "dist/understudy-redis-chart-$VERSION.tgz" "oci://$IMAGE/charts"
        env:
          TOKEN: ${{ github.token }}
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes dist/*
        env:
          GH_TOKEN: ${{ github.token }}
