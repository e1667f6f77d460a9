name: Run stages
description: Run stages of `cargo xtask test` with their quick and extended tests, and upload the logs if one fails.

inputs:
  stages:
    description: The stages, separated by commas.
    required: true

runs:
  using: composite
  steps:
    - run: cargo xtask test --only "$STAGES"
      shell: bash
      env:
        STAGES: ${{ inputs.stages }}
    - if: failure()
      uses: actions/upload-artifact@v6
      with:
        name: logs-${{ inputs.stages }}
        path: .fencepost/logs
        include-hidden-files: true
        overwrite: true
