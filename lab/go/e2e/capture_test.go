// Copyright: (c) 2026, quorate.kubernetes contributors
// GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// The lab compiles this file into Kubernetes' test suite. Ginkgo's own reports appear only at the end of a run, so a killed run would lose all results.
package e2e

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
)

// Go runs this before TestE2E, because the name of this file sorts before e2e_test.go.
// It must not run earlier: TestMain makes a dry run, which reports tests as passed and then drops the reporters.
func TestCaptureResults(*testing.T) {
	ginkgo.ReportAfterEach(capture)
}

func capture(report ginkgo.SpecReport) {
	// Ginkgo also reports the tests that it never started as skipped.
	notStarted := report.State.Is(types.SpecStateSkipped|types.SpecStatePending) && report.Failure.Message == ""
	folder := os.Getenv("QUORATE_RESULTS")
	if folder == "" || notStarted || report.State.Is(types.SpecStateInterrupted) {
		return
	}
	if err := record(folder, report); err != nil {
		ginkgo.AbortSuite(fmt.Sprintf("cannot save the result of a test: %v", err))
	}
}

// record writes the log and the result of one attempt. lab/conformance/results.py reads them.
func record(folder string, report ginkgo.SpecReport) error {
	digest := sha256.Sum256([]byte(report.FullText()))
	stem := filepath.Join(folder, fmt.Sprintf("%s-%x", report.StartTime.UTC().Format("20060102-150405.000"), digest[:6]))
	log := fmt.Sprintf("%s\n\n%s\n%s\n%s\n", report.FullText(), report.CombinedOutput(), report.Failure.Message, report.Failure.Location.FullStackTrace)
	if err := os.WriteFile(stem+".log", []byte(log), 0o600); err != nil {
		return err
	}
	result, err := json.Marshal(map[string]any{
		"name":    report.FullText(),
		"state":   report.State.String(),
		"seconds": report.RunTime.Seconds(),
		"message": report.Failure.Message,
	})
	if err != nil {
		return err
	}
	if err := os.WriteFile(stem+".partial", result, 0o600); err != nil {
		return err
	}
	return os.Rename(stem+".partial", stem+".json")
}
