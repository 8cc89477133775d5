# Needs a runner with the tag `verbund`: the shell executor on a Debian machine of its own, as root, because the tests create
# network namespaces, mounts and control groups. Builds and programs stay in ~/.cache/verbund between jobs.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    - if: $CI_COMMIT_TAG

variables:
  # The tests of updates take the previous release from the history.
  GIT_DEPTH: "0"
  # The scheduled jobs build in the clone, and keep their results.
  GIT_CLEAN_FLAGS: -ffdx --exclude=/target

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

# The longest tests of the crates run on the same schedule, and for each release. Only these jobs build the newest Kubernetes.
long:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_COMMIT_TAG
  resource_group: check
  timeout: 3h
  script:
    - make --keep-going test-cluster test-long KUBERNETES=newest

# The short forms of all end-to-end suites, one after the other.
suites:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  resource_group: check
  timeout: 5h
  script:
    - make --keep-going e2e WHAT=all SHORT=1 KUBERNETES=newest
