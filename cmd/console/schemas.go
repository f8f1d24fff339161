package console

import (
	"context"

	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
)

func (k *kafka) Offers(ctx context.Context, topic string, like *records.Record) schemas.Offers {
	c, err := k.dial(ctx)
	if err != nil && like == nil {
		return schemas.Offers{Value: schemas.Offer{Unknown: err}}
	}
	if err != nil {
		return schemas.Offers{}
	}
	sample := recordio.FormSample(c, topic)
	if like == nil {
		return sample.Offers(ctx)
	}
	r := *like
	r.Topic = topic
	offers := recordio.Decoder(c).OffersLike(ctx, r)
	offers.Partitioner = sample.Partitioner(ctx)
	return offers
}

func (k *kafka) Subjects(ctx context.Context) ([]string, error) {
	c, err := k.dial(ctx)
	if err != nil {
		return nil, err
	}
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	return registry.Names(ctx)
}

func (k *kafka) Schema(ctx context.Context, name string) schemas.Offer {
	c, err := k.dial(ctx)
	if err != nil {
		return schemas.Offer{Unknown: err}
	}
	return recordio.Decoder(c).OfferOf(ctx, name)
}
