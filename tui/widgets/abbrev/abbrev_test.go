package abbrev

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/clipperhouse/displaywidth"
)

func companyTopics() (names []string) {
	for _, region := range []string{"eu-west-1", "us-east-1"} {
		for _, entity := range []string{"payments.card-authorization", "payments.chargeback", "payroll.slip", "logistics.return-parcel"} {
			for _, kind := range []string{"events.v1", "events.v2", "events.v2.dlq", "events.v2.retry", "snapshot.v1"} {
				names = append(names, "com.example.prod."+region+"."+entity+"."+kind)
			}
		}
	}
	names = append(names, "logs", "mirror-b.com.example.prod.eu-west-1.payments.chargeback.events.v2",
		"billing-app-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog", "billing-app-KSTREAM-AGGREGATE-STATE-STORE-0000000011-changelog",
		"billing-app-KSTREAM-AGGREGATE-STATE-STORE-0000000011-repartition",
		"InvoiceCorrectionRequestedInternalEvent", "InvoiceCorrectionRejectedInternalEvent")
	slices.Sort(names)
	return names
}

func TestANameLosesWholeWords(t *testing.T) {
	family := companyTopics()
	for _, test := range []struct {
		name  string
		width int
		want  string
	}{
		{"com.example.prod.eu-west-1.payments.chargeback.events.v2", 56, "com.example.prod.eu-west-1.payments.chargeback.events.v2"},
		{"com.example.prod.eu-west-1.payments.chargeback.events.v2", 42, "com…prod.eu…payments.chargeback.events.v2"},
		{"com.example.prod.eu-west-1.payments.chargeback.events.v2.dlq", 34, "…eu-west-1.payments.chargeback…dlq"},
		{"billing-app-KSTREAM-AGGREGATE-STATE-STORE-0000000011-changelog", 34, "billing…STORE-0000000011-changelog"},
		{"InvoiceCorrectionRejectedInternalEvent", 24, "…RejectedInternalEvent"},
		{"tenant_7f150524-34b9-45df-9e77-69b10f4205b4_audit_log", 30, "tenant_7f150524…audit_log"},
		{"kafka-05.kafka-brokers.messaging.svc.cluster.local:9092", 20, "kafka-05…local:9092"},
		{"HTTPServerS3SinkPRODQueue", 12, "HTTPServer…"},
		{"averyveryverylongwordwithoutanyjoint", 12, "averyver…"},
		{"注文.支払い.返金.イベント", 12, "注文.支払い…"},
		{"orders.events", 3, "or…"},
		{"orders.events", 0, ""},
	} {
		if got := Shorten(test.name, family, nil, test.width); got != test.want {
			t.Errorf("%s in %d cells is %q, want %q", test.name, test.width, got, test.want)
		}
	}
}

func TestAFormStandsForOneNameInView(t *testing.T) {
	family := companyTopics()
	for _, width := range []int{36, 44} {
		for first := 0; first+10 <= len(family); first += 5 {
			inView := family[first : first+10]
			for _, name := range inView {
				form := Shorten(name, family, inView, width)
				meant := slices.DeleteFunc(slices.Clone(inView), func(other string) bool { return !CouldMean(form, other) })
				if !slices.Equal(meant, []string{name}) {
					t.Errorf("%s reads %s, which could mean %q", name, form, meant)
				}
			}
		}
	}
}

func TestFormsOfRandomNamesKeepTheRules(t *testing.T) {
	words := []string{"com", "Order", "Placed", "PROD", "eu", "1", "v2", "dlq", "注文", "é", "8d116ece", "34b9"}
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		var name string
		parts := 2 + r.IntN(60)
		for range parts {
			name += []string{".", "-", "_"}[r.IntN(3)] + words[r.IntN(len(words))]
		}
		name, width := name[1:], 12+r.IntN(50)

		form := Shorten(name, nil, nil, width)
		if displaywidth.String(form) > width || strings.Count(form, Mark) > 2 || !CouldMean(form, name) {
			t.Fatalf("seed %d: %s in %d cells is %s", seed, name, width, form)
		}
		for word := range strings.FieldsFuncSeq(form, func(c rune) bool { return strings.ContainsRune(".-_"+Mark, c) }) {
			if !slices.Contains(words, word) {
				t.Fatalf("seed %d: %s has the piece %s", seed, form, word)
			}
		}
	}
}

func TestWhatAFormCouldMean(t *testing.T) {
	const name = "shop.eu.orders.v2"
	for form, want := range map[string]bool{
		name: true, "shop…v2": true, "…orders…": true, "shop…orders…v2": true,
		"shop.eu": false, "mail…v2": false, "shop…v1": false, "shop…us…v2": false, "…shop…": false, name + "…": false,
	} {
		if got := CouldMean(form, name); got != want {
			t.Errorf("%s could mean %s: %t, want %t", form, name, got, want)
		}
	}
}

func TestTheWordThatTellsTwinsApartStays(t *testing.T) {
	var family []string
	for _, stage := range []string{"dev", "preprod", "prod"} {
		for i := range 40 { // so no twin is a neighbour
			family = append(family, fmt.Sprintf("%s-risk-scoring-streams-KSTREAM-JOINTHIS-%010d-store-changelog", stage, i))
			family = append(family, fmt.Sprintf("com.example.%s.payments.merchant-%d.settlement-batch.events.v2", stage, i))
		}
	}
	slices.Sort(family)

	owners := map[string]string{}
	for _, name := range family {
		form := Shorten(name, family, nil, 36)
		if other, isTaken := owners[form]; isTaken || !strings.Contains(form, "dev") && !strings.Contains(form, "prod") {
			t.Errorf("%s is %s, which lacks its stage, or also stands for %q", name, form, other)
		}
		owners[form] = name
	}
}
