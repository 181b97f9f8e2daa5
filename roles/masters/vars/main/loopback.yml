---
# A timer restarts the API server before its loopback certificate expires. ../../files/renew_loopback_certificate.py says why and when.
# None of these files restarts the API server, and they also apply to a unit from a template of the user.
__masters_loopback_script: /usr/local/lib/quorate/renew_loopback_certificate.py
__masters_loopback_files:
  - path: "{{ __masters_loopback_script }}"
    content: "{{ lookup('ansible.builtin.file', '../masters/files/renew_loopback_certificate.py') }}\n"
    restart: false
  - path: /etc/systemd/system/loopback-certificate.service
    template: "{{ masters_loopback_unit_template }}"
    mode: "0600"
    restart: false
  - path: /etc/systemd/system/loopback-certificate.timer
    content: |
      [Unit]
      Description=Check the loopback certificate of the API server
      PartOf=kube-apiserver.service

      [Timer]
      OnCalendar=daily
      OnClockChange=true
    mode: "0600"
    restart: false
  - path: /etc/systemd/system/kube-apiserver.service.d/10-loopback-certificate.conf
    content: |
      [Unit]
      Wants=loopback-certificate.timer
    mode: "0600"
    restart: false
