# Releases the default branch to production, one cluster after the other. The manual's page on pipelines explains the set-up.
variables:
  VERBUND_PORTAL: https://portal.dataport.example/ci
  ORGANISATION: dataport
  IMAGE: registry.example/kfz/web:$CI_COMMIT_SHORT_SHA    # an earlier job builds it
  WAIT: 10m                                               # for each cluster

release:
  image: registry.example/verbund-job:0.6.0               # from make job-image, with kustomize
  rules: [{if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH}]
  resource_group: production                              # one release at a time
  timeout: 30m                                            # also the token's lifetime
  id_tokens:
    VERBUND_ID_TOKEN: {aud: $VERBUND_PORTAL}
  script:
    - (cd overlays/production && kustomize edit set image "web=$IMAGE")
    - verbund plan -f verbund/ --org "$ORGANISATION" || true   # only shows what changes
    - verbund apply -f verbund/ --org "$ORGANISATION" --one-by-one --wait="$WAIT"
