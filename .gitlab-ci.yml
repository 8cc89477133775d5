# Needs a runner with the tag `verbund`: the shell executor on a Debian machine of its own, as root, because the tests create
# network namespaces, mounts and control groups. Builds and programs stay in ~/.cache/verbund between jobs.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    - if: $CI_COMMIT_TAG

default:
  tags: [verbund]

check:
  rules:
    - if: $CI_PIPELINE_SOURCE != "schedule"
  # All runs build in the same directory.
  resource_group: check
  interruptible: true
  timeout: 3h
  script:
    - .ci/run

# Advisories appear without a commit. Create a daily pipeline schedule for this job.
advisories:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - make advisories

# The tests that `make test` leaves out run on the same schedule, and for each release.
long:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_COMMIT_TAG
  resource_group: check
  timeout: 3h
  script:
    - make e2e WHAT=long
