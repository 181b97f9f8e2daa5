---
# Fills artifacts_directory with the binaries and images that an inventory needs. It contacts no host. See docs/downloads.md.
# Run it from its place in the collection: it uses the checksums and an internal module of the same version.
- name: Check the inventory
  hosts: localhost:all
  gather_facts: false
  any_errors_fatal: true
  roles: [quorate.kubernetes.cluster]

- name: Download for an air gap
  hosts: masters:workers
  run_once: true  # noqa: run-once[play] - one directory for all hosts
  any_errors_fatal: true
  gather_facts: false
  vars:
    ansible_become: false
    architectures: amd64
    wanted_architectures: "{{ architectures | quorate.kubernetes.as_list }}"
    # Only a host can show whether its kernel supports NetworkPolicies, so their binary is always included.
    kinds: "{{ cluster_topology.hosts.values() | map(attribute='kinds') | flatten | union(['network_policy']) }}"
    images: "{{ ['pause', 'coredns'] + kinds | intersect(['metrics_server']) }}"
    partial: "{{ artifacts_directory | expanduser | realpath }}/.partial"
  tasks:
    - name: Download, verify and store the files
      delegate_to: localhost
      block:
        - name: Download and verify the binaries
          quorate.kubernetes.artifacts:
            state: fetched
            packages: "{{ artifacts_extra | default({}) | quorate.kubernetes.artifact_packages }}"
            kinds: "{{ kinds }}"
            versions: "{{ cluster_topology.versions }}"
            architecture: "{{ item }}"
            cache: "{{ partial }}"
            digests: "{{ playbook_dir }}/../../roles/artifacts/files/digests.txt"
            lock_file: "{{ artifacts_lock_file | default(cluster_topology.directory ~ '/artifacts.lock.txt') }}"
            accept_unpinned: "{{ artifacts_accept_unpinned | default([]) }}"
          vars:
            # Stands for an empty host, so that no real one is asked.
            host_observation: {run: "{{ cluster_topology.run }}", artifacts: {}}
          loop: "{{ wanted_architectures }}"

        - name: Create the directories of the images
          ansible.builtin.file:
            path: "{{ partial }}/images/{{ item.0 }}/{{ cluster_topology.versions[item.0] }}/{{ item.1 }}"
            state: directory
            mode: "0755"
          loop: "{{ images | product(wanted_architectures) }}"

        - name: Download and verify the images
          ansible.builtin.command:
            argv:
              - skopeo
              - --override-os=linux
              - --override-arch={{ item.1 }}
              - copy
              # skopeo takes a digest only without a tag.
              - docker://{{ image.registry | regex_replace(':[^/]+@', '@') }}
              - docker-archive:{{ item.0 }}.tar:{{ image.archives }}
            chdir: "{{ partial }}/images/{{ item.0 }}/{{ cluster_topology.versions[item.0] }}/{{ item.1 }}"
          vars:
            image: "{{ cluster_topology.images[item.0] }}"
          changed_when: true
          loop: "{{ images | product(wanted_architectures) }}"

        - name: Let other users read the files, such as a web server
          ansible.builtin.file:
            path: "{{ partial }}"
            mode: a+rX
            recurse: true

        - name: Store the files
          ansible.builtin.copy:
            src: "{{ partial }}/{{ item }}/"
            dest: "{{ partial | dirname }}/"
            remote_src: true
            mode: preserve
          when: (partial ~ '/' ~ item) is directory
          loop: [official, unlisted, images]

      always:
        - name: Remove the temporary files
          ansible.builtin.file:
            path: "{{ partial }}"
            state: absent
