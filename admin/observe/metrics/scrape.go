package metrics

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"kdrill/admin"
	"kdrill/admin/observe/history"
	"kdrill/admin/security"
	"kdrill/internal/plain"
	"kdrill/internal/route"
)

// InFlightEvery is the interval for reading metrics while a share group is on screen. See also [metrics.scrapeEvery].
const InFlightEvery = 5 * time.Second

var errLoginRefused = errors.New("401 Unauthorized")

// scrape reads the records in flight from the Prometheus metrics of one broker. Errors contain the URL without its
// login.
func scrape(ctx context.Context, over *route.Route, url string) (found history.InFlight, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", plain.URLs(url), err)
		}
	}()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil { // the error contains the URL
		return nil, errors.New("is not a URL: write http://host:port/path, and escape / and @ in a password")
	}
	request.Header.Set("Accept", "text/plain;version=0.0.4")
	request.Close = true
	response, err := (&http.Client{Transport: security.LimitLogins(security.KeepTLS(over.Transport()), "metrics")}).Do(request)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusUnauthorized {
		return nil, errLoginRefused
	}
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	return parseInFlight(response.Body)
}

// mostMetrics is more than the metrics of a broker with 100,000 partitions.
const mostMetrics = 1 << 30

// parseInFlight finds the metric by its JMX name. Depending on the exporter, it is in the metric's name or in a label,
// in upper or lower case.
func parseInFlight(from io.Reader) (history.InFlight, error) {
	var metrics bytes.Buffer
	lines := bufio.NewScanner(io.LimitReader(from, mostMetrics))
	for lines.Scan() {
		if line := lines.Bytes(); !bytes.HasPrefix(line, []byte("#")) &&
			bytes.Contains(bytes.ToLower(line), []byte("inflightmessagecount")) {
			metrics.Write(append(line, '\n'))
		}
	}
	if err := lines.Err(); err != nil {
		return nil, err
	}
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(&metrics)
	if err != nil {
		return nil, err
	}
	all := history.InFlight{}
	for _, family := range families {
		for _, metric := range family.Metric {
			addInFlight(all, metric)
		}
	}
	return all, nil
}

func addInFlight(f history.InFlight, metric *dto.Metric) {
	labels := map[string]string{}
	for _, l := range metric.Label {
		labels[l.GetName()] = l.GetValue()
	}
	partition, err := strconv.ParseInt(labels["partition"], 10, 32)
	if group, topic := labels["group"], labels["topic"]; err == nil && group != "" && topic != "" {
		at := admin.TopicPartition{Topic: topic, Partition: int32(partition)}
		f[history.SharePartition{Group: group, TopicPartition: at}] = int64(metric.GetUntyped().GetValue())
	}
}
