name: Deploy

on:
  workflow_dispatch:
    inputs:
      flags:
        description: Settings to change, such as --budget 50000. Never enter the access code here.
        type: string
      dry-run:
        description: Only show what would change
        type: boolean
        default: false

permissions:
  contents: read

concurrency: deploy

jobs:
  deploy:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - name: Check for an API token
        env:
          HAS_TOKEN: ${{ secrets.CLOUDFLARE_API_TOKEN != '' }}
        run: |
          if [ "$HAS_TOKEN" != true ]; then
            echo "::error::Add the repository secret CLOUDFLARE_API_TOKEN. See docs/deployment.md."
            exit 1
          fi
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # Compiles everything that `deploy` needs, including the checker, so that the build scripts of
      # dependencies run without the secrets.
      - run: cargo xtask package
      - name: Deploy
        env:
          CLOUDFLARE_API_TOKEN: ${{ secrets.CLOUDFLARE_API_TOKEN }}
          CLOUDFLARE_ACCOUNT_ID: ${{ secrets.CLOUDFLARE_ACCOUNT_ID }}
          FENCEPOST_ACCESS_CODE: ${{ secrets.FENCEPOST_ACCESS_CODE }}
          FLAGS: ${{ inputs.flags }} ${{ inputs.dry-run && '--dry-run' || '' }}
        run: |
          read -ra flags <<< "$FLAGS"
          cargo xtask deploy "${flags[@]}"
